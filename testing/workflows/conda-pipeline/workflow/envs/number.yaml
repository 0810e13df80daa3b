channels: [nodefaults]
dependencies: [number]
