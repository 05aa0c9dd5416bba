/** The storyline of `npm run demo`: its step, what its users have got, and its verdict. */
import type { DemoProgress } from "../../model/demo-progress.js";
import "../../style/demo.css";

export function Demo({ demo }: { readonly demo: DemoProgress }): preact.JSX.Element {
  const { steps, step, sentence, figures, end } = demo;
  const now = end ? steps.length : steps.indexOf(step);
  return (
    <section class="demo" aria-label="The demo">
      <div class="panel">
        <ol class="demo-steps">
          {steps.map((title, at) => (
            <li key={title} aria-current={at === now ? "step" : undefined} data-done={at < now}>
              {at + 1}. {title}
            </li>
          ))}
        </ol>
        <h2 aria-live="polite">{sentence}</h2>
        <ul class="demo-figures">
          <li>{end ? "The shop's users in all:" : "The shop's users so far:"}</li>
          {figures.map(({ title, count, isAnomaly }) => (
            <li key={title} data-kept={isAnomaly && count === 0}>
              <strong>{count.toLocaleString("en")}</strong> {title}
            </li>
          ))}
        </ul>
        {end && <Verdicts {...end} />}
      </div>
    </section>
  );
}

function Verdicts({ verdicts, staysUp }: NonNullable<DemoProgress["end"]>): preact.JSX.Element {
  return (
    <>
      <table class="list">
        <tbody>
          {verdicts.map(({ promise, isKept, counted }) => (
            <tr key={promise} data-kept={isKept}>
              <td>
                <strong>{isKept ? "PASS" : "FAIL"}</strong>
              </td>
              <th scope="row">{promise}</th>
              <td>{counted}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {staysUp ? (
        <p>
          With <code>--keep</code>, the servers run until you press Ctrl-C. Click a node or a link
          below to kill, deploy or cut it.
        </p>
      ) : (
        <p>
          The servers have stopped. To keep them running, and cause failures yourself, run{" "}
          <code>npm run demo -- --keep</code>.
        </p>
      )}
    </>
  );
}
