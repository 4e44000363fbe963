/**
 * Thrown where words cannot give the answer, so that the step or formula runs again on the runtime's values. It is one
 * shared object, because a stack trace would cost more than the step.
 */
export const BAILOUT: Error = new Error('packed code gave up');
