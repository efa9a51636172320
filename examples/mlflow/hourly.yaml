# Orders arrive in batches that repeat every hour, a pattern that no built-in model knows.
version: 1
name: hourly
duration: 24h
cluster: { preset: stream-small }
load: { pattern: replay, file: ./load.csv, peak: 0.6 }
