/** The picture of a step. */
import { addressOfLesson, type LessonAddress } from "../../lesson/address.js";
import { clockText } from "../../lesson/copy.js";
import type { Merge, Orders, Slide, Summary } from "../../lesson/slide.js";
import { Clocks } from "./clocks.js";
import { Anatomy, Copies } from "./entries.js";
import { ExerciseFigure } from "./exercise.js";
import { Sequence } from "./sequence.js";

interface Properties {
  readonly figure: Slide["figure"];
  readonly setMoves: (moves: readonly string[]) => void;
  readonly go: (step: LessonAddress["step"]) => void;
}

export function Figure({ figure, setMoves, go }: Properties): preact.JSX.Element {
  switch (figure.kind) {
    case "exchange":
      return (
        <>
          {figure.questions && <Questions questions={figure.questions} />}
          <Sequence rows={figure.rows} isCut={figure.isCut}>
            {figure.explained && <Anatomy entry={figure.explained} marked={["writer", "clock"]} />}
          </Sequence>
          <Copies copies={figure.copies} />
          {figure.key && <p class="key">{figure.key}</p>}
        </>
      );
    case "merge":
      return <MergeFigure figure={figure} />;
    case "orders":
      return <OrdersFigure {...figure} />;
    case "exercise":
      return <ExerciseFigure figure={figure} setMoves={setMoves} />;
    case "summary":
      return <Answers answers={figure.answers} go={go} />;
  }
}

function Questions({ questions }: { readonly questions: readonly string[] }) {
  return (
    <div class="questions">
      <p class="phase">In five minutes, you can answer these questions</p>
      <ul class="thirds">
        {questions.map((question) => (
          <li key={question}>{question}</li>
        ))}
      </ul>
    </div>
  );
}

function MergeFigure({ figure }: { readonly figure: Merge }) {
  const { sides, decidedBy, rule, working, copies, clocks, key } = figure;
  return (
    <>
      <p class="phase">While the network is cut</p>
      {clocks && <Clocks readings={clocks} />}
      <div class="sides">
        {sides.map(({ did, entry, left, hasLost }) => (
          <div key={did} data-lost={hasLost}>
            <h3>
              {did} {hasLost && <span class="discarded">discarded</span>}
            </h3>
            {entry ? <Anatomy entry={entry} marked={decidedBy} /> : <p class="remains">{left}</p>}
          </div>
        ))}
      </div>
      <div class="join" aria-hidden="true" />
      <p class="healed">The network heals, and the nodes merge</p>
      <p class="rule">
        <b>{rule}</b> <span>{working}</span>
      </p>
      <div class="fork" aria-hidden="true" />
      <Copies copies={copies} />
      {key && <p class="key">{key}</p>}
    </>
  );
}

function OrdersFigure({ orders }: Orders) {
  return (
    <table class="orders">
      <thead>
        <tr>
          {["on", "first", "second", "third", "result"].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {orders.map(({ node, arrivals, result }, at) => (
          <tr key={at} style={{ "--row": at }}>
            <th scope="row">{node}</th>
            {arrivals.map(({ entry, isTaken }) => (
              <td key={entry.id} data-taken={isTaken}>
                <span class="entry" data-writer={entry.writer}>
                  {entry.value}
                </span>
                <span class="stamp">
                  {clockText(entry.clock)}
                  {!isTaken && <span> is lower</span>}
                </span>
              </td>
            ))}
            <td class="result">
              <span class="entry" data-writer={result.writer}>
                {result.value}
              </span>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Answers({ answers, go }: Pick<Summary, "answers"> & Pick<Properties, "go">) {
  return (
    <ul class="answers">
      {answers.map(({ question, answer, step }) => (
        <li key={step}>
          <h3>{question}</h3>
          <p>{answer}</p>
          <a
            href={addressOfLesson({ step, moves: "" })}
            onClick={(event) => {
              if (event.ctrlKey || event.metaKey) return;
              event.preventDefault();
              go(step);
            }}
          >
            See it again<span class="hidden">: {question}</span>
          </a>
        </li>
      ))}
    </ul>
  );
}
