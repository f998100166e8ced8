import { type TObject, type TSchema, Type } from '@sinclair/typebox';
import { CHANGE_FEED_URL_PATH } from './change-feed/endpoint.js';
import { API_PATH_PREFIX, type ApiRoute } from './route.js';
import { stringSchema } from './schemas/schema.js';

/** A refusal in the form of WebHDFS. */
const REFUSAL = Type.Object({
  RemoteException: Type.Object({ exception: stringSchema, javaClassName: stringSchema, message: stringSchema }),
});

export const OPENAPI_REFUSAL_RESPONSES = {
  '400': { description: 'The request is invalid.', content: json(REFUSAL) },
  '403': { description: 'Refused.', content: json(REFUSAL) },
  '404': { description: 'It does not exist.', content: json(REFUSAL) },
  '503': { description: 'There is no active namenode now; try again in a moment.', content: json(REFUSAL) },
};

export const OPENAPI_USER_PARAMETERS = [
  { name: 'user.name', in: 'query', description: 'The calling user, as in WebHDFS.', schema: { type: 'string' } },
  { name: 'doas', in: 'query', description: 'The user to impersonate.', schema: { type: 'string' } },
];

const HEADER = {
  name: 'X-XSRF-HEADER',
  in: 'header',
  required: true,
  description: 'Any value. Pages of other sites cannot send this header.',
  schema: { type: 'string' },
};

/** Describes the paths of the API in OpenAPI's format. */
export function toOpenApiPaths(routes: readonly ApiRoute[]): Readonly<Record<string, object>> {
  const paths: Record<string, object> = {};
  for (const route of routes) {
    const path = `${API_PATH_PREFIX}${route.path}`;
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: describe(route) };
  }
  return {
    ...paths,
    [CHANGE_FEED_URL_PATH]: { get: CHANGES },
  };
}

function describe({ method, path, summary, query, body, reply }: ApiRoute): object {
  const name = path.slice(1).replace(/\W(\w)/g, (_, letter: string) => letter.toUpperCase());
  return {
    operationId: method === 'GET' ? name : `change${name.charAt(0).toUpperCase()}${name.slice(1)}`,
    summary,
    parameters: [...(method === 'POST' ? [HEADER] : []), ...OPENAPI_USER_PARAMETERS, ...toOpenApiParameters(query)],
    ...(body === undefined ? {} : { requestBody: { required: true, content: json(body) } }),
    responses: {
      '200': { description: 'Done.', content: json(reply) },
      ...OPENAPI_REFUSAL_RESPONSES,
    },
  };
}

/** Describes the parameters of a query string. */
export function toOpenApiParameters({ properties }: TObject): object[] {
  return Object.entries(properties).map(([name, { description, ...schema }]) => ({
    name,
    in: 'query',
    description,
    schema: toOpenApi(schema),
  }));
}

function json(schema: TSchema): object {
  return { 'application/json': { schema: toOpenApi(schema) } };
}

/** OpenAPI 3.0 has neither `const` nor the type null, so TypeBox's unions become `enum` and `nullable`. */
function toOpenApi(schema: object): object {
  return JSON.parse(JSON.stringify(schema), (_key, value) => {
    if (value?.anyOf === undefined) return value;
    const { anyOf, ...rest } = value as { anyOf: [TSchema, ...TSchema[]] };
    const [first, second] = anyOf;
    if (second?.type !== 'null') return { ...rest, type: 'string', enum: anyOf.map((each) => each.const) };
    return { ...rest, ...first, nullable: true, ...(first.enum && { enum: [...first.enum, null] }) };
  });
}

const CHANGES = {
  operationId: 'changes',
  summary:
    'The changes of the namespace that the caller may see, as server-sent events. The data of each is a JSON object ' +
    'with index, type, path, destination, time and the new values.',
  parameters: [
    ...OPENAPI_USER_PARAMETERS,
    ...toOpenApiParameters(
      Type.Object({
        path: Type.String({ default: '/', description: 'Only changes of this path and of everything below it.' }),
        from: Type.String({
          pattern: '^([0-9]{1,16}|now)$',
          description: 'The index of the first event, or "now". By default the oldest retained event.',
        }),
        follow: Type.Boolean({
          default: true,
          description: 'Whether the response continues with new events, or ends at the newest one.',
        }),
      }),
    ),
    {
      name: 'Last-Event-ID',
      in: 'header',
      description: 'The index of the last event that the caller has seen. It takes precedence over "from".',
      schema: { type: 'string', pattern: '^[0-9]{1,16}$' },
    },
  ],
  responses: {
    '200': { description: 'The events.', content: { 'text/event-stream': {} } },
    ...OPENAPI_REFUSAL_RESPONSES,
    '410': { description: 'The first of these events are no longer kept.', content: json(REFUSAL) },
  },
};
