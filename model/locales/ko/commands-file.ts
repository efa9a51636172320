export const commandsFileTexts: Readonly<Record<string, string>> = {
  'needs file, or secret and key; a credential is never written here':
    'file 또는 secret과 key가 필요합니다. 자격 증명은 여기에 직접 쓰지 않습니다',
  'is not a text; put a number in quotes': '문자열이 아닙니다. 숫자는 따옴표로 감싸세요',
  'must be a list of arguments, such as [sh, -c, SCRIPT]': '[sh, -c, SCRIPT]와 같은 인수 목록이어야 합니다',
  'is too long to be reviewed': '너무 길어 검토할 수 없습니다',
  'is not between 1s and 2m': '1s와 2m 사이가 아닙니다',
  'is not between 5s and 1h': '5s와 1h 사이가 아닙니다',
  'names no inspection of this file': '이 파일의 점검을 가리키지 않습니다',
  'add it under inspections': 'inspections에 추가하세요',
  'its parameter {0} is neither one of a list nor an id that an inspection prints':
    '매개변수 {0}의 값이 목록에 있는 값도, 점검이 출력하는 ID도 아닙니다',
  'cannot read its commands': '명령 파일을 읽을 수 없습니다',
  'the command {0} is no longer accepted': '{0} 명령의 수락이 끝났습니다',
  '{0} accepted the command {1} for {2} at {3}: {4}': '{0} 님이 {3}에 {2}의 {1} 명령을 수락했습니다: {4}',
  '{0} accepted {1} at {2}: {3}': '{0} 님이 {2}에 {1} 항목을 수락했습니다: {3}',
  '{0} is no longer as it was accepted': '{0} 항목이 수락된 내용과 달라졌습니다',
  'no commands were drafted for these new services or images: {0}':
    '새 서비스 또는 새 이미지의 명령 초안이 없습니다: {0}',
  'run homeostat review --draft': 'homeostat review --draft를 실행하세요',
  'the commands were not read again: {0}: {1}': '명령을 다시 읽지 못했습니다: {0}: {1}',
  'fix the file; `homeostat doctor` lists all of its errors':
    '파일을 고치세요. `homeostat doctor`가 모든 오류를 보여 줍니다',
  'the inspection {0} has not run just now': '{0} 점검이 방금 실행되지 않았습니다',
  'the inspection {0} has not printed {1}': '{0} 점검이 {1} 값을 출력하지 않았습니다',
  'each value of {0} is listed, or was just printed by an inspection':
    '{0}의 모든 값은 목록에 있거나 점검이 방금 출력한 것입니다',
  '{0} has no undo, and has not run for this fault': '{0} 조치는 되돌릴 수 없으며 이 장애에는 아직 실행되지 않았습니다',
  '{0} has no undo, and has already run in {1}': '{0} 조치는 되돌릴 수 없으며 {1}에서 이미 실행되었습니다',
  'it is declared to interrupt nothing': '아무것도 중단하지 않는다고 선언되어 있습니다',
  'it may delete: {0}': '삭제할 수 있는 것: {0}',
  'accepted for: {0}': '수락한 용도: {0}',
  'its parameter {0} is an id that the inspection {1} prints': '매개변수 {0}의 값은 {1} 점검이 출력하는 ID입니다',
  'its parameter {0} is {1}': '매개변수 {0}의 값: {1}',
  'the script may paste the parameter {0} into a query or another script':
    '스크립트가 매개변수 {0}의 값을 쿼리나 다른 스크립트에 끼워 넣을 수 있습니다',
  'use it only as a quoted word of its own, such as "$1", or declare it as a number or with oneOf':
    '"$1"처럼 따옴표로 감싼 독립된 단어로만 쓰거나, 숫자 또는 oneOf로 선언하세요',
};
