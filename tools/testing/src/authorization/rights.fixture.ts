// The vocabulary of the table that says who may call each HTTP route.
import { api } from './http.fixture.js';

export const CALLERS = ['stranger', 'user', 'administrator', 'superuser'] as const;
export type Who = (typeof CALLERS)[number];
/** A route, the least caller that may use it, and the request if it is not a GET of the route itself. */
export type RouteRight = readonly [route: string, least: Who | 'nobody', request?: string];

export const gets = (least: Who, routes: string): RouteRight[] => routes.split(/\s+/).map((route) => [route, least]);
export const posts = (names: string): RouteRight[] =>
  gets('superuser', api(names)).map(([route]) => [route, 'superuser', `POST ${route}`]);
