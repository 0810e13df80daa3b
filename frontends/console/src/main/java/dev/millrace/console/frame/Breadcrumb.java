package dev.millrace.console.frame;

/// A link to a parent of the current page.
public record Breadcrumb(String label, String url) {}
