/**
 * Gives a resource the name under which a log shows its accesses.
 *
 * Generated code passes only the resource to `read` and `write`, and one resource may be bound to several parameters.
 * So the frames of a recording context hold these wrappers, and the context unwraps them at each access. Any other code
 * that takes a reference from a frame must call `resourceBehind`.
 */
import { VariableText } from '../../tracing/index.ts';
import { Resource } from '../resource.ts';

/** A resource with its name in the log. It is never touched itself. */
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
