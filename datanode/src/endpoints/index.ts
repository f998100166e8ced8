export { datanodeBeans } from './beans.js';
export { openHttp } from './http.js';
