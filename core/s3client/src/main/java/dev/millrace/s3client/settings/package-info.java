/// Parses the XML of bucket settings: CORS rules, lifecycle rules, object lock and tags.
///
/// Each class handles one setting, and `LifecycleXml` is the fullest example. It takes a parsed
/// `XmlElement`, validates it, and returns Millrace's own type. An invalid or unsupported setting
/// causes an `S3Exception`.
@NullMarked
package dev.millrace.s3client.settings;

import org.jspecify.annotations.NullMarked;
