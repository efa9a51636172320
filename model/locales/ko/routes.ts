export const routeTexts = {
  '{0} fails with {1} at {2}': '{2}에서 {0} 요청이 상태 코드 {1}(으)로 실패합니다',
  '{0} ({1} of {2} requests)': '{0} (요청 {2}건 중 {1}건)',
};
