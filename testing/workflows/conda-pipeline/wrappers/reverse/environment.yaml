channels: [nodefaults]
dependencies: [number, shout]
