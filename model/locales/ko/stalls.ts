/** Output that has stopped or fallen behind. */
export const stallTexts = {
  'a line that it logged {0} times a minute has fallen behind a line of {1} that it used to follow':
    '분당 {0}번 기록하던 로그 줄이 평소 따라가던 {1}의 로그 줄보다 뒤처짐',
};
