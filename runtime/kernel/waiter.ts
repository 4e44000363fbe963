/** A blocked section, parked on resources. */
export interface Waiter {
  /** Makes the waiter ready to run and unparks it from every resource. */
  wake(): void;
}
