<%-- The view says whether the target is an S3 server. --%>
@param dev.millrace.console.frame.ConsoleRequest request
@param Boolean view
@template.frame.dialog(title = view ? "Back up to an S3 server" : "Back up to a folder", action = "/backup/targets", submit = "Add target", content = @`
  @if(view)
    @template.frame.field(label = "Bucket URL", name = "target", type = "url", autofocus = true, hint = "For example https://s3.example.org/backups")
    @template.frame.field(label = "Access key", name = "accessKey")
    @template.frame.field(label = "Secret key", name = "secretKey", type = "password")
    @template.frame.field(label = "Region", name = "region", required = false)
  @else
    @template.frame.field(label = "Folder", name = "target", autofocus = true, hint = "A disk or network share mounted on the machine that runs Millrace, for example /mnt/usb/millrace")
  @endif
  @template.frame.field(label = "Recovery key", name = "recoveryKey", required = false, hint = "Needed only if the target already contains backups of this store.")
`)
