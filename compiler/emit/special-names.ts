/** The keys under which `$variable` and `$value` are bound. */
export const specialNames = { variable: { name: '$variable' }, value: { name: '$value' } } as const;
