@import dev.millrace.console.frame.Url
@import dev.millrace.client.access.Capability
@param dev.millrace.client.operation.AccessOperations.Withheld withheld
@param String user = ""
!{var own = user.isEmpty() ? withheld.fromAll() : withheld.fromUser();}
<form class="card card--padded stack" id="withheld" method="post" action="${Url.of("/access/withheld", "user", user)}">
  <h2>Allowed actions for ${user.isEmpty() ? "all users" : user}</h2>
  @for(var it : Capability.values())
    !{var label = it == Capability.BUCKETS ? "Create buckets through S3" : it == Capability.OWNING ? "Set policies, ACLs and locks" : it == Capability.PUBLIC ? "Make files public" : "Permanently delete old versions and empty the trash";}
    <label class="check"><input type="checkbox" name="${it.word()}" checked="${!own.contains(it)}">${label}${!user.isEmpty() && withheld.fromAll().contains(it) ? " (blocked for all users)" : ""}</label>
  @endfor
  @if(!user.isEmpty())
    <label class="check"><input type="checkbox" name="destroy-anywhere" checked="${!withheld.ownBucketsOnly().orElse(false) && !own.contains(Capability.DESTROY)}">Also delete permanently in other people’s buckets</label>
  @else
    <p class="muted">To let someone make files public, or delete permanently in other people’s buckets, also allow it on their own page.</p>
    <p class="muted">Clearing “Make files public” blocks public access. All public policies and ACLs stop working, including those set by administrators. Download links keep working.</p>
  @endif
  <p><button class="button" type="submit">Save allowed actions</button></p>
</form>
