/**
 * The API's types. `scripts/check-web` generates the imported file from the OpenAPI documents.
 * That file also declares each service's schemas as a global type, such as `Campaign["AreaResponse"]`.
 */

import type { Paths } from "../../build/api/services.js";

type Method = "get" | "post" | "put" | "patch" | "delete";
type Operation<M extends Method, P extends keyof Paths> = NonNullable<Paths[P][M]>;
type Json<Part> = Part extends { content: { "application/json": infer Body } } ? Body : never;
type Success<Responses> = Json<Responses[keyof Responses & (200 | 201 | 202)]>;
type Body<O> = O extends { requestBody: infer Part } ? { body: Json<Part> } : { body?: never };
type Values<O> = O extends { parameters: infer All } ? Pick<All, keyof All & ("path" | "query")> : never;

/** The cause of a refusal. `infra/core/error_codes.py` declares the codes for all services. */
export type ErrorCode = Access["ErrorCode"];

/** The paths that have the method. */
export type Path<M extends Method> = { [P in keyof Paths]: Paths[P][M] extends object ? P : never }[keyof Paths];

export interface Extras {
  /** Why personal data is read. With a purpose, the service shows it, and logs the reading. */
  purpose?: string;
  /** A token to use instead of the session's. Null sends none. */
  token?: string | (() => Promise<string>) | null;
  /** Requests with the same id can be followed together in the log. */
  requestId?: string;
  /** How long to wait for a route that is known to be slow. */
  timeoutMs?: number;
}

export type Options<M extends Method, P extends keyof Paths> = Values<Operation<M, P>> & Body<Operation<M, P>> & Extras;

export type Result<M extends Method, P extends keyof Paths> =
  Operation<M, P> extends { responses: infer Responses } ? Success<Responses> : never;

export type Call<M extends Method> = <P extends Path<M>>(path: P, options: Options<M, P>) => Promise<Result<M, P>>;

export type Item<P extends keyof Paths> = Result<"get", P> extends { items: (infer One)[] } ? One : never;
