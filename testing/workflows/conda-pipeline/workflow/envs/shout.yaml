channels: [nodefaults]
dependencies: [shout]
variables:
  SHOUT_VARIABLE: loud
