export { LoginPage } from './login.jsx';
export { Shell } from './shell.jsx';
