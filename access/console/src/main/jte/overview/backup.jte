@param dev.millrace.console.frame.Visit visit
@param String view
<p class="last-backup"><a href="/backup">${view}</a></p>
