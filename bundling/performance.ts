/** Stands in for the global, of which the programs need only the clock. Node takes 4 ms to load the rest. */
export const performance = { now: (): number => process.uptime() * 1000 };
