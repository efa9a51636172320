/** A topic whose settings a reconciler keeps as they are declared. */
export interface ManagedTopic {
  readonly topic: string;
  readonly declaredIn: string;
}
