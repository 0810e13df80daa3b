# Runs the Connect page's snippets for Windows.
dependencies:
  - powershell=7.6.6
