@param boolean link
@if(link)<b class="badge">Symbolic link</b>@endif
