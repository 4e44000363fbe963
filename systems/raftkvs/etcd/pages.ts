/** A request for a page, such as /health. It has a query instead of a message, and its response has its own status. */
import type { Route } from './dialect.ts';
import type { Exchange } from './exchange.ts';
import { JsonDialect } from './json/gateway.ts';
import { Empty } from './messages.ts';

export interface Page {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

export const plainText = 'text/plain; charset=utf-8';

/** etcd ends each error with a line break, even one that has its own. */
export function errorPage(status: number, text: string): Page {
  return { status, contentType: plainText, body: `${text}\n` };
}

export function pageRoute(name: string, render: (query: URLSearchParams) => Promise<Page>): Route {
  return { name, request: Empty, response: Empty, handler: { role: 'read', unary: render } } as Route;
}

/** etcd accepts OPTIONS at any path. HAProxy's checks use that method by default. */
const options = pageRoute('options', () =>
  Promise.resolve({ status: 200, contentType: plainText, body: '' }),
);

const wrongMethod = pageRoute('unknown', () => Promise.resolve(errorPage(405, 'Method Not Allowed')));

export function isPage({ headers }: Exchange, routes: ReadonlyMap<string, Route>): boolean {
  const [path] = (headers.get(':path') ?? '').split('?', 1);
  return headers.get(':method') === 'OPTIONS' || routes.has(`GET ${path}`);
}

/** A refusal, such as one for missing credentials, is the same as for a call in JSON. */
export class PageDialect extends JsonDialect {
  /** A body is ignored. */
  override read(): readonly Buffer[] {
    return [Buffer.alloc(0)];
  }

  override decode(): URLSearchParams {
    return new URLSearchParams(/\?.*/su.exec(this.exchange.headers.get(':path') ?? '')?.[0]);
  }

  override answer(reply: unknown): void {
    const { status, contentType, body } = reply as Page;
    this.endWith(Buffer.from(body), {
      ':status': String(status),
      'content-type': contentType,
      'x-content-type-options': 'nosniff',
      ...(status === 405 && { allow: 'GET' }),
    });
  }

  protected override find(path: string, routes: ReadonlyMap<string, Route>): Route {
    const method = this.exchange.headers.get(':method');
    if (method === 'OPTIONS') return options;
    return method === 'GET' ? (routes.get(`GET ${path}`) as Route) : wrongMethod;
  }
}
