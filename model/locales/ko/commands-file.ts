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
};
