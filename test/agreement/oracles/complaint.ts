/** A promise that the program has broken, whatever the model says. README.md explains the kinds. */
export interface Complaint {
  readonly kind:
    | 'held up'
    | 'not woken'
    | 'unsettled'
    | 'undelivered'
    | 'disordered'
    | 'escaped'
    | 'mistaken'
    | 'diverged'
    | 'early'
    | 'quarrel';
  readonly text: string;
}
