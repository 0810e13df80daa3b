dependencies:
  - openjdk=24.0.2
