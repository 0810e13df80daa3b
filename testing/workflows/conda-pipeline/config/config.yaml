samples: [liver, lung]
pause: 0
