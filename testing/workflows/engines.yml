# The CWL and WDL engines from conda-forge that the workflow tests use. cwltest needs junit-xml.
dependencies:
  - python=3.12
  - cwltool
  - miniwdl=1.13.1
  - junit-xml
