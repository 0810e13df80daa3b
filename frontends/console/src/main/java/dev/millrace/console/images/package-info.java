/// Thumbnails, and previews of images that browsers can't show.
///
/// Start with [ImagePages], which serves the requests and keeps results in a [ThumbnailCache]. It
/// passes each conversion to a [DecoderProcess], which runs [DecoderMain] in the sandbox. The
/// decoder fetches the bytes that it needs through a [PipedFile], and returns a JPEG in a
/// [Picture]. Images are untrusted, so they must never be decoded in the gateway's own process.
@NullMarked
package dev.millrace.console.images;

import org.jspecify.annotations.NullMarked;
