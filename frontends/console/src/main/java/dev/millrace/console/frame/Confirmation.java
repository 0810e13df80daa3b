package dev.millrace.console.frame;

/// A dialog that asks the user to confirm a change, rendered by the `frame/confirm` template.
///
/// @param action the URL to which the confirmation is posted
/// @param submit the button's label
public record Confirmation(String title, String text, String action, String submit) {}
