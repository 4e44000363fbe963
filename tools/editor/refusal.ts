/** A request that cannot be met. Editors show the message. */
export class Refusal extends Error {}
