export { LoginPage } from './login.jsx';
export { AppShell } from './shell.jsx';
