/** Reads at once, and again `intervalMsAfter` each result; returns a function that stops polling. */
export function poll<Result>(
  read: () => Promise<Result>,
  intervalMsAfter: (result: Result) => number,
  onRead: (result: Result) => void,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  const next = async () => {
    const result = await read();
    if (isOver) return;
    timer = setTimeout(next, intervalMsAfter(result));
    onRead(result);
  };
  void next();
  return () => {
    isOver = true;
    clearTimeout(timer);
  };
}
