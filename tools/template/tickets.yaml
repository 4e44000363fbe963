# What the program keeps on disk. `check` and `run` take this file with --settings.
archetypes:
  ADesk: { durable: true }
