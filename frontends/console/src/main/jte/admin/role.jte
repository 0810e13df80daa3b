@param boolean administrator = false
@param boolean commands = false
<div class="field">
  <label for="role">Role</label>
  <select class="input" id="role" name="role"><option value="user">User</option><option value="administrator" selected="${administrator}">Administrator (full access)</option></select>
</div>
<label class="check"><input type="checkbox" name="commands" checked="${commands}">Can run shell commands</label>
