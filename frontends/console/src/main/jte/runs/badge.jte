@param dev.millrace.console.runs.RunBadge badge
<span class="badge badge--${badge.tone()}">@template.frame.icon(badge.icon())${badge.label()}</span>
