<%-- The icon of a file, and its thumbnail, which loads only when the grid shows it. --%>
@param dev.millrace.model.ObjectRef file
@param long sizeBytes
@param boolean link
!{var url = dev.millrace.console.images.ImagePages.thumbnailUrl(file, sizeBytes);}
@template.frame.icon(link ? "link" : dev.millrace.console.files.FileType.of(file.key()).icon())
@if(url.isPresent() && sizeBytes > 0 && !link)<img class="thumbnail" loading="lazy" src="${url.get()}" alt="" draggable="false">@endif
