import { WEBHDFS_PREFIX } from '../http/index.js';
import {
  type DataOperation,
  HTTP_STATUS_DESCRIPTIONS,
  locationReply,
  operations,
  type WebHdfsOperation,
} from '../operations/index.js';
import { type HttpMethod, type JsonSchema, parameters, type QueryParameterSpec } from '../parameters/index.js';
import { jsonNullable, jsonObject, jsonString, withJsonRootKey } from '../replies/index.js';

const METHODS: readonly HttpMethod[] = ['GET', 'PUT', 'POST', 'DELETE'];

const remoteException = withJsonRootKey(
  'RemoteException',
  jsonObject<{ exception: string; javaClassName: string; message: string | null }>({
    exception: jsonString,
    javaClassName: jsonString,
    message: jsonNullable(jsonString),
  }),
);

const COMMON_PARAMETERS: readonly QueryParameterSpec<unknown>[] = [parameters.user, parameters.doAs];
const REDIRECT_PARAMETERS: readonly QueryParameterSpec<unknown>[] = [
  parameters.noRedirect,
  parameters.excludeDatanodes,
];

/**
 * The description of this namenode's WebHDFS and of the other paths that it serves. OpenAPI distinguishes requests only by
 * path and method, so all operations of a method share one entry. `x-operations` lists them one by one.
 */
export function openApiDocument(otherPaths: Readonly<Record<string, object>> = {}): object {
  const paths: Record<string, object> = {};
  for (const method of METHODS) paths[method.toLowerCase()] = describeMethod(method);
  return {
    openapi: '3.0.3',
    info: {
      title: 'WebHDFS',
      version: '3.4.1',
      description: 'The REST API of Apache HDFS, as rfs serves it. Requests for data are redirected to a datanode.',
    },
    paths: { [`${WEBHDFS_PREFIX}/{path}`]: { parameters: [pathParameter], ...paths }, ...otherPaths },
    'x-operations': operations.map((operation) => ({
      name: operation.name,
      method: operation.method,
      summary: operation.summary,
      parameters: parametersOf(operation).map(({ name }) => name),
      required: operation.required?.map(({ name }) => name) ?? [],
      redirected: operation.kind === 'data',
      reply: operation.reply,
    })),
  };
}

const pathParameter = {
  name: 'path',
  in: 'path',
  required: true,
  description: 'An absolute path without its first slash.',
  schema: { type: 'string' },
};

function describeMethod(method: HttpMethod): object {
  const own = operations.filter((operation) => operation.method === method);
  const byName = new Map<string, QueryParameterSpec<unknown>>();
  for (const operation of own) for (const parameter of parametersOf(operation)) byName.set(parameter.name, parameter);
  const replies = own.flatMap(({ reply }) => (reply === undefined ? [] : [reply]));
  const data = own.filter((operation) => operation.kind === 'data');
  if (data.length > 0) replies.push(locationReply.schema);
  const op = {
    name: 'op',
    in: 'query',
    required: true,
    description: own.map(({ name, summary }) => `${name}: ${summary}`).join('\n'),
    schema: { type: 'string', enum: own.map(({ name }) => name) },
  };
  const users = (name: string) =>
    own.filter((operation) => parametersOf(operation).some((parameter) => parameter.name === name));
  return {
    operationId: method.toLowerCase(),
    parameters: [
      op,
      ...[...byName.values()].map(({ name, help, schema }) => ({
        name,
        in: 'query',
        required: false,
        description: COMMON_PARAMETERS.some((each) => each.name === name)
          ? help
          : `${help} (${users(name)
              .map((operation) => operation.name)
              .join(', ')})`,
        schema,
      })),
    ],
    responses: {
      ...describeDataResponses(data),
      '200': describeResponse('Done.', unionOf(replies)),
      '400': describeResponse('The request is not valid.', remoteException.schema),
      '403': describeResponse('The request was refused.', remoteException.schema),
      '404': describeResponse('The file or directory does not exist.', remoteException.schema),
    },
  };
}

function parametersOf(operation: WebHdfsOperation): readonly QueryParameterSpec<unknown>[] {
  return [...COMMON_PARAMETERS, ...operation.parameters, ...(operation.kind === 'data' ? REDIRECT_PARAMETERS : [])];
}

/** The results of requests for data: the redirect, and the statuses that the datanode then returns. */
function describeDataResponses(operations: readonly DataOperation[]): object {
  if (operations.length === 0) return {};
  const statuses = operations.flatMap((operation) => operation.statuses);
  return {
    ...Object.fromEntries(statuses.map((status) => [status, { description: HTTP_STATUS_DESCRIPTIONS[status] }])),
    '307': { description: 'Send the request to the datanode at Location.' },
  };
}

/** `application/octet-stream` is the type of responses without content. */
function describeResponse(description: string, schema: object): object {
  return { description, content: { 'application/json': { schema }, 'application/octet-stream': {} } };
}

function unionOf(schemas: readonly JsonSchema[]): object {
  const distinct = new Map(schemas.map((schema) => [JSON.stringify(schema), schema]));
  return { anyOf: [...distinct.values()] };
}
