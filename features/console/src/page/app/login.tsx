import { useEffect, useState } from 'preact/hooks';
import { errorMessageOf, fetchLoginMethods, type LoginMethods, logIn } from '../api/index.js';

/** The page that a secure cluster shows to an unauthenticated user. */
export function LoginPage() {
  const [methods, setMethods] = useState<LoginMethods>();
  const [token, setToken] = useState('');
  const [own, setFailure] = useState<string>();
  const failure = own ?? methods?.refusal;
  const fail = (error: unknown) => setFailure(errorMessageOf(error));
  useEffect(() => void fetchLoginMethods().then(setMethods, fail), []);
  const submit = (event: Event) => {
    event.preventDefault();
    logIn(token).catch(fail);
  };
  const provider = methods?.oidc?.browser ? new URL(methods.oidc.issuer).host : undefined;
  const goToProvider = () => location.assign(`/auth/oidc/start?${new URLSearchParams({ next: location.pathname })}`);
  return (
    <main id="main" class="login">
      <form onSubmit={submit}>
        <h1>Log in to rfs</h1>
        <p>The cluster at {location.host} requires authentication.</p>
        {failure !== undefined && (
          <p class="failure" role="alert">
            {failure}
          </p>
        )}
        {provider !== undefined && (
          <button type="button" class="primary" onClick={goToProvider}>
            Log in at {provider}
          </button>
        )}
        {methods?.kerberos && (
          <p>
            Your browser did not send a Kerberos ticket. Run <code>kinit</code>, let the browser use Kerberos for{' '}
            {location.hostname}, and reload this page.
          </p>
        )}
        <label>
          {provider !== undefined || methods?.kerberos ? 'Or paste a token' : 'Token'}
          <input
            type="password"
            autocomplete="off"
            value={token}
            onInput={(event) => setToken(event.currentTarget.value)}
          />
        </label>
        <button type="submit" class={provider === undefined ? 'primary' : ''} disabled={token.trim() === ''}>
          Log in with the token
        </button>
        <p>
          An administrator creates a token with <code>rfs token create USER</code>, and{' '}
          <code>rfs token show --url</code> prints it.
        </p>
      </form>
    </main>
  );
}
