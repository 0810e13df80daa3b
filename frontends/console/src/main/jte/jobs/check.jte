@param dev.millrace.console.jobs.FieldValues fields
@param String label
@param String name
<label class="check"><input type="checkbox" name="${name}" checked="${fields.isSet(name)}" autocomplete="off"><span>${label}</span></label>
