archetypes:
  ABroker: { durable: true }
