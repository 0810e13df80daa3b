<%-- Related options. A group that has any value is open, so that nothing applies unseen. --%>
@param String title
@param boolean open
@param gg.jte.Content content
@param String only = ""
<details class="fold ${only}" open="${open}">
  <summary>@template.frame.icon("right")${title}</summary>
  <div class="stack">${content}</div>
</details>
