/**
 * The frames between a failure detector, which dials, and a monitor.
 *
 * - watch: any number of encoded mailbox ids, numbered from 0 in the order they are sent.
 * - poll: the poll's number, starting at 1.
 * - states: the poll's number (0 for an unsolicited update), then 1 (alive) or 0 for each watched id.
 */
export const monitorFrames = { watch: 1, poll: 2, states: 3 } as const;

/** Ids one detector may watch at one monitor. */
export const watchLimit = 4096;
