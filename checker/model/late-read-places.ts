/**
 * The places, such as `pay.tla:12:5`, at which a lazy value has read a `ref` parameter that may have changed since. Each
 * maps to true if the value always had a copy of the parameter. See runtime/tla/late-reads.ts.
 */
export type LateReadPlaces = Map<string, boolean>;

/** One read without a copy counts for its place, so that the order of the search does not matter. */
export function addLateRead(places: LateReadPlaces, place: string, hasCopy: boolean): void {
  places.set(place, hasCopy && places.get(place) !== false);
}
