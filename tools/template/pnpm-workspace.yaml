# Only pnpm reads this file. Its install fails unless every install script is allowed or denied.
allowBuilds:
  # LevelDB. The script compiles it on systems for which the package has no binary.
  classic-level: true
