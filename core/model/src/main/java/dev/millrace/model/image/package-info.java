/// Container images that are stored as environments.
///
/// A stored image is an ordinary file: a gzip-compressed tar archive that holds the image's
/// [dev.millrace.model.image.ImageSettings], its original configuration, and its flattened root
/// file system. The file's metadata holds an [dev.millrace.model.image.ImageInfo], so that an image
/// can be recognised without reading it. Users can store any bytes and any metadata, so a reader
/// must trust neither.
@NullMarked
package dev.millrace.model.image;

import org.jspecify.annotations.NullMarked;
