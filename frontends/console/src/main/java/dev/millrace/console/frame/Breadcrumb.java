package dev.millrace.console.frame;

/// A labelled link, usually to a parent of the current page.
public record Breadcrumb(String label, String url) {}
