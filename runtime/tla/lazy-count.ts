/** Numbers the functions and sets whose elements are computed on demand. */
let created = 0;

/** Counts a new one, and returns its number. */
export function countLazyValue(): number {
  return ++created;
}

export function lazyValueCount(): number {
  return created;
}
