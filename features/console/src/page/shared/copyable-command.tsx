import { Check, Copy } from 'lucide-preact';
import { useRef, useState } from 'preact/hooks';
import type { RemediationAdvice } from '../api/index.js';

const COPIED_MS = 2000;

/** A command for a shell, with a button that copies it. */
export function CopyableCommand({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null);
  const [copied, setCopied] = useState(false);
  const copy = () => {
    // Pages without HTTPS have no `navigator.clipboard`. If this fails too, the text stays selected.
    getSelection()?.selectAllChildren(code.current as HTMLElement);
    setCopied(document.execCommand('copy'));
    setTimeout(() => setCopied(false), COPIED_MS);
  };
  return (
    <div class="command">
      <code ref={code}>{text}</code>
      <button
        type="button"
        class="quiet"
        aria-label={copied ? 'Copied' : 'Copy the command'}
        title="Copy"
        onClick={copy}
      >
        {copied ? <Check size={15} /> : <Copy size={15} />}
      </button>
    </div>
  );
}

/** The next step, with its commands. */
export function RemediationAdviceView({ advice: { text, commands } }: { readonly advice: RemediationAdvice }) {
  return (
    <div class="advice">
      <p>
        <strong>Next:</strong> {text}
      </p>
      {commands.map((command) => (
        <CopyableCommand key={command} text={command} />
      ))}
    </div>
  );
}
