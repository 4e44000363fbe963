archetypes:
  AOrder: { durable: true }
