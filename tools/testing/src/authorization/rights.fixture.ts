// The vocabulary of the table that says who may call each HTTP route.
import { prefixApiPaths } from './http.fixture.js';

export const CALLER_ROLES = ['stranger', 'user', 'administrator', 'superuser'] as const;
export type CallerRole = (typeof CALLER_ROLES)[number];
/** A route, the least caller that may use it, and the request if it is not a GET of the route itself. */
export type RouteRequiredRole = readonly [route: string, least: CallerRole | 'nobody', request?: string];

export const requiredRoleForGetRoutes = (least: CallerRole, routes: string): RouteRequiredRole[] =>
  routes.split(/\s+/).map((route) => [route, least]);
export const superuserOnlyPostRoutes = (names: string): RouteRequiredRole[] =>
  requiredRoleForGetRoutes('superuser', prefixApiPaths(names)).map(([route]) => [route, 'superuser', `POST ${route}`]);
