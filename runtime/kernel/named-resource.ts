import { VariableText } from '../tracing/index.ts';
import { Resource } from './resource.ts';

/** A resource with its name in the log. The frames of a recording context hold it in place of the resource. */
export class NamedResource extends Resource {
  readonly resource: Resource;
  readonly name: VariableText;

  constructor(resource: Resource, name: string) {
    super();
    this.resource = resource;
    this.name = new VariableText(name);
  }

  override commit(): void {
    // The wrapped resource commits itself.
  }

  override abort(): void {
    // The wrapped resource aborts itself.
  }
}

/** The resource that a reference in a frame stands for. */
export function resourceBehind(reference: Resource): Resource {
  return reference instanceof NamedResource ? reference.resource : reference;
}
